using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.History;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.History;

namespace OrleansMl.Gateway.History;

/// <summary>Reads the history of metrics as a caller may see it. All callers of a silo share each read of the database.</summary>
internal sealed class HistoryReader(
    IHistoryStore store,
    HistoryGenerations generations,
    HistoryRecorder recorder,
    ModelMarks marks,
    AccessPolicy policy,
    IOptions<HistoryOptions> options,
    TimeProvider time
)
{
    // A large read is kept for longer, which limits the refreshes of each key to about 1% of a core.
    private const int RowsPerCachedSecond = 1_000;
    private const int MaxMarks = 500;

    // Every read checks that its subjects still exist. For long lists, the result of the check is shared briefly.
    private const int MaxUncachedLookup = 50;
    private static readonly TimeSpan LookupLifetime = TimeSpan.FromSeconds(2);

    private readonly SharedReads<(HistoryScope, HistorySubject?, HistoryRange), Loaded> _histories =
        new(time, (loaded, age) =>
            age < TimeSpan.FromSeconds(loaded.Rows / RowsPerCachedSecond)
            || (loaded.Revision == recorder.Revision && age < options.Value.SamplePeriod)
        );

    private readonly SharedReads<Loaded, IReadOnlyDictionary<string, long>> _current = new(
        time,
        (_, age) => age < LookupLifetime
    );

    /// <summary>Checks whether a caller may read a subject's history. That of a shared model belongs to its owner.</summary>
    public bool MayRead(Caller viewer, HistoryScope scope, string name) =>
        FindDenial(viewer.Grant, scope, name) is null;

    /// <summary>Reads one subject's history, with marks if it is a model.</summary>
    /// <exception cref="RequestException">The caller may not read it: 403.</exception>
    /// <exception cref="NotFoundException">The model or project does not exist.</exception>
    public async Task<MetricHistory> ReadAsync(
        Caller viewer,
        HistoryScope scope,
        string name,
        HistoryRange range,
        CancellationToken cancellationToken
    )
    {
        if (FindDenial(viewer.Grant, scope, name) is { } denial)
            throw RequestException.InsufficientScope(denial);
        if (scope == HistoryScope.Cluster)
            return (await ListAsync(viewer, scope, range, cancellationToken))[0];

        var current = await generations.FindAsync(scope, [name], cancellationToken);
        if (!current.TryGetValue(name, out var generation))
            throw new NotFoundException(
                $"{(scope == HistoryScope.Project ? "Project" : "Model")} '{name}' was not found."
            );

        var subject = new HistorySubject(scope, name, generation);
        var history = (await LoadAsync(scope, subject, range, cancellationToken)).Histories[
            subject
        ];
        if (scope is not (HistoryScope.Model or HistoryScope.Inputs))
            return history;

        var events = await marks.ReadAsync(name, cancellationToken);
        return history with
        {
            Marks = [.. events.Where(mark => mark.At >= history.From).TakeLast(MaxMarks)],
        };
    }

    /// <summary>Lists the histories that a caller may read and that have values in the range, by name and without marks.</summary>
    public async Task<IReadOnlyList<MetricHistory>> ListAsync(
        Caller viewer,
        HistoryScope scope,
        HistoryRange range,
        CancellationToken cancellationToken
    )
    {
        var stored = scope == HistoryScope.Cluster ? HistoryScope.Project : scope;
        var loaded = await LoadAsync(stored, null, range, cancellationToken);
        var names = loaded.Histories.Keys.Select(subject => subject.Name);

        var current =
            loaded.Histories.Count > MaxUncachedLookup
                ? await _current.GetAsync(
                    loaded,
                    () => generations.FindAsync(stored, names, CancellationToken.None),
                    cancellationToken
                )
                : await generations.FindAsync(stored, names, cancellationToken);
        MetricHistory[] visible =
        [
            .. loaded
                .Histories.Where(each =>
                    current.GetValueOrDefault(each.Key.Name, -1) == each.Key.Generation
                )
                .Select(each => each.Value)
                .Where(history => MayRead(viewer, stored, history.Name))
                .OrderBy(history => history.Name, StringComparer.Ordinal),
        ];
        if (scope != HistoryScope.Cluster)
            return visible;

        return
        [
            loaded.Timeline.Build(scope, "", []) with
            {
                Series = HistoryTimeline.Sum(visible),
            },
        ];
    }

    private string? FindDenial(AccessGrant caller, HistoryScope scope, string name) =>
        scope switch
        {
            HistoryScope.Model or HistoryScope.Inputs => policy.Denial(
                caller,
                Permission.Read,
                ResourceKind.Model,
                name,
                ownerOnly: true
            ) ?? AccessPolicy.ModelDenial(caller, name),
            HistoryScope.Project when !caller.Models.All =>
                $"'{caller.Name}' is limited to the models {caller.Models}, but viewing a project's history requires access to all models.",
            HistoryScope.Project => AccessPolicy.ProjectDenial(caller, Permission.Read, name),
            _ => null,
        };

    /// <summary>Loads one subject, or all subjects of a scope.</summary>
    private Task<Loaded> LoadAsync(
        HistoryScope scope,
        HistorySubject? only,
        HistoryRange range,
        CancellationToken cancellationToken
    ) =>
        _histories.GetAsync(
            (scope, only, range),
            () => QueryAsync(scope, only, range),
            cancellationToken
        );

    private async Task<Loaded> QueryAsync(
        HistoryScope scope,
        HistorySubject? only,
        HistoryRange range
    )
    {
        var now = time.GetUtcNow();
        var revision = recorder.Revision;
        var none = CancellationToken.None;
        var rows = await store.ReadAsync(scope, only?.Name, range, now, none);
        var uptime = await store.ReadAsync(
            HistorySubject.Uptime.Scope,
            HistorySubject.Uptime.Name,
            range,
            now,
            none
        );

        var timeline = new HistoryTimeline(range, now, uptime);
        var histories = rows.GroupBy(row => row.Subject)
            .ToDictionary(same => same.Key, same => timeline.Build(scope, same.Key.Name, same));
        if (only is { } subject && !histories.ContainsKey(subject))
        {
            var empty = timeline.Build(scope, subject.Name, []);
            histories[subject] = await ExplainAbsenceAsync(scope) is { } note
                ? empty with
                {
                    Series = [],
                    Note = note,
                }
                : empty;
        }
        return new Loaded(timeline, histories, rows.Count, revision);
    }

    /// <summary>Returns the reason why a subject without rows may have had requests, or null if it had none.</summary>
    private async Task<string?> ExplainAbsenceAsync(HistoryScope scope)
    {
        if (!options.Value.Enabled)
            return $"History is turned off ({HistoryOptions.Section}:{nameof(HistoryOptions.Enabled)}).";

        var limit = options.Value.MaxSubjects;
        return await store.CountAsync(scope, CancellationToken.None) >= limit
            ? $"No metrics were recorded, possibly because the history has reached its limit of {limit:N0} models, silos or projects. Raise {HistoryOptions.Section}:{nameof(HistoryOptions.MaxSubjects)}."
            : null;
    }

    private sealed record Loaded(
        HistoryTimeline Timeline,
        Dictionary<HistorySubject, MetricHistory> Histories,
        int Rows,
        long Revision
    );
}
