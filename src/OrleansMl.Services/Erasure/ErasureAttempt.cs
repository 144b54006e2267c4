using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Erasure;

/// <summary>
/// The context of one attempt of an erasure. The steps only describe what they find. This class decides whether to erase it, so the
/// dry run, the erasure and the final check share one search.
/// </summary>
internal sealed class ErasureAttempt(
    ErasureRecord record,
    ErasureState state,
    IProjects projects,
    Func<WorkProgress, Task> report,
    Func<ErasureState, WorkProgress, Task> save
)
{
    private int _pass;
    private bool _hasOtherRows;

    public ErasureRecord Record => record;

    public ErasureState State { get; private set; } = state;

    public ErasedValues Values { get; } = new([record]);

    /// <summary>When the first task that applied the record was requested.</summary>
    public DateTimeOffset FirstRequestedAt { get; set; } = state.Receipt.RequestedAt;

    /// <summary>Whether the record was made in this cluster, and not taken from a file.</summary>
    public bool IsOwnRecord { get; set; } = record.Id == state.Receipt.Id;

    /// <summary>The names that this task or an earlier one of the record has declared unrelated.</summary>
    public HashSet<string> Unrelated { get; } = [.. state.Unrelated];

    public WorkProgress Progress { get; private set; } = new() { Done = 0 };

    /// <summary>Whether the current pass only searches.</summary>
    public bool IsReadOnly { get; private set; }

    /// <summary>The erasable places that the current pass has found.</summary>
    public List<ErasurePlace> Found { get; } = [];

    /// <summary>The places that the current pass cannot erase.</summary>
    public List<ErasurePlace> Unerasable { get; } = [];

    /// <summary>Why erasing a place failed, by its kind and name.</summary>
    public Dictionary<(string, string), string> Failures { get; } = [];

    /// <summary>The doubtful places of the current pass that were declared unrelated.</summary>
    public List<ErasurePlace> Excused { get; } = [];

    /// <summary>The limits of this particular search.</summary>
    public SortedSet<string> OutOfReach { get; } = new(StringComparer.Ordinal);

    /// <summary>The versions that earlier erasures of the same values found, including those that are deleted now.</summary>
    public Dictionary<string, AffectedModel> EarlierModels { get; } = [];

    public bool Affects(ModelVersionId? version) =>
        State.Models.ContainsKey($"{version}") || EarlierModels.ContainsKey($"{version}");

    public void BeginPass(bool isReadOnly)
    {
        _pass++;
        IsReadOnly = isReadOnly;
        Found.Clear();
        Unerasable.Clear();
        Excused.Clear();
        _hasOtherRows = false;
    }

    /// <summary>Returns whether a resource is in the erasure's project. Null stands for data that belongs to no project.</summary>
    public bool Includes(string? name) =>
        record.Project is null || (name is not null && projects.OwnerOf(name) == record.Project);

    /// <summary>Returns the values to erase in a resource that holds users' data: rows, events and logged files.</summary>
    public ErasedValues ValuesInRows(string? name) =>
        State.ErasesEverywhere && !IsUnrelated(name) ? Values.Everywhere : Values;

    /// <summary>
    /// Returns the values to erase in notes, tasks and models. They only quote rows, so their matches are the person's unless this pass
    /// has found other rows with a value.
    /// </summary>
    public ErasedValues ValuesInQuotes(string? name) =>
        _hasOtherRows || IsUnrelated(name) ? ValuesInRows(name) : Values.Everywhere;

    public Task SaveAsync() => save(State, Progress);

    /// <summary>Reports the progress of the current step. Frequent calls are cheap.</summary>
    public Task ReportProgressAsync(long done, long total, string unit)
    {
        Progress = new()
        {
            Done = done,
            Total = total,
            Unit = $"{unit} in pass {_pass}",
        };
        return report(Progress);
    }

    /// <summary>Records the silos whose caches and unreferenced files are gone.</summary>
    public void SetCleanedSilos(IReadOnlyList<string> silos) =>
        State = State with { CleanedSilos = silos };

    /// <summary>Records that a dataset version or topic holds the values until <see cref="CloseSourcesAsync"/> is called.</summary>
    public void AddSource(string source) => State.Sources[source] = DateTimeOffset.MaxValue;

    public Task CloseSourcesAsync(DateTimeOffset now)
    {
        foreach (
            var source in State
                .Sources.Where(source => source.Value == DateTimeOffset.MaxValue)
                .ToList()
        )
            State.Sources[source.Key] = now;
        return SaveAsync();
    }

    /// <summary>Returns whether work that began at some time may have read the values from a source.</summary>
    public bool HasRead(string source, DateTimeOffset began) =>
        State.Sources.TryGetValue(source, out var until) && began <= until;

    public void Report(ErasurePlace place) => Unerasable.Add(Redact(place));

    public void ReportUnreadable(DatasetVersionId version, Exception error) =>
        Report(
            new(
                DeletionKinds.Dataset,
                $"{version}",
                $"a file could not be searched: {error.Message}"
            )
        );

    /// <summary>Reports a place that may be the person's, unless the requester has declared that it is not.</summary>
    public void ReportDoubt(string kind, string name, string detail, string? resource = null) =>
        (IsUnrelated(name) || IsUnrelated(resource) ? Excused : Unerasable).Add(
            Redact(new(kind, name, detail))
        );

    /// <summary>Reports a match outside the named columns.</summary>
    public void ReportOtherMatch(string kind, string name, string what, string? resource = null) =>
        ReportDoubt(
            kind,
            name,
            $"{what} with a value outside the named columns; if it is the person's, apply the erasure with the match 'everywhere'",
            resource
        );

    /// <summary>Reports rows that match outside the named columns. From here on, a quote of a value may be one of theirs.</summary>
    public void ReportOtherRows(string kind, string name, string what)
    {
        _hasOtherRows = true;
        ReportOtherMatch(kind, name, what);
    }

    /// <summary>
    /// Erases a place, unless the pass is read-only. The finding is saved first, because afterwards nothing shows that it existed.
    /// </summary>
    public async Task EraseAsync(ErasurePlace place, Func<Task> erase)
    {
        place = Redact(place);
        Found.Add(place);
        if (IsReadOnly)
            return;

        State = State with { Begun = [.. State.Begun.Union([place])] };
        await SaveAsync();
        try
        {
            await erase();
        }
        catch (Exception error)
            when (error is ConflictException or NotFoundException or InvalidInputException)
        {
            // The final pass finds the place again, unless it was deleted in the meantime.
            Failures[(place.Kind, place.Name)] = Values.Everywhere.Redact(error.Message);
        }
    }

    // A receipt shows a name that holds a value in its redacted form. Versions share rows, so one stands for all.
    private bool IsUnrelated(string? name) =>
        name is not null
        && Unrelated.Count > 0
        && Values.Everywhere.Redact(name).Split('@')[0] is var shown
        && Unrelated.Any(declared => declared.Split('@')[0] == shown);

    private ErasurePlace Redact(ErasurePlace place) =>
        new(
            place.Kind,
            Values.Everywhere.Redact(place.Name),
            Values.Everywhere.Redact(place.Detail)
        );
}
