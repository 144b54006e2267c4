using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Experiments;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Gateway.Experiments;

/// <summary>Reads the experiments and runs that a request's caller may see, for the API and the console.</summary>
internal sealed class ExperimentReader(HttpContext context)
{
    public const int MaxRuns = 50_000;
    public const int MaxNamedRuns = 50;
    private const int DefaultRuns = 100;

    private readonly TrackingScope _scope = new(context);

    /// <summary>Text that the names of the selected runs must contain, in any letter case; null or empty selects all names.</summary>
    public string? NameContains { get; init; }

    /// <inheritdoc cref="RunQuery.SortsNumbersByValue"/>
    public bool SortsNumbersByValue { get; init; }

    public async Task<ExperimentPage> ListAsync(int offset, int limit)
    {
        await _scope.CatchUpAsync();
        var all = (await _scope.ListExperimentsAsync())
            .Where(experiment => !experiment.IsDeleted)
            .Reverse()
            .ToList();

        List<ExperimentSummary> items = [];
        foreach (var experiment in all.Skip(offset).Take(limit))
        {
            items.Add(
                new ExperimentSummary
                {
                    Id = await _scope.DisplayIdAsync(experiment.Id),
                    Name = experiment.Name,
                    CreatedAt = DateTimeOffset.FromUnixTimeMilliseconds(experiment.CreationTime),
                }
            );
        }

        return new ExperimentPage
        {
            Items = items,
            Next = offset + limit < all.Count ? offset + limit : null,
        };
    }

    public async Task<ExperimentRunTable> CompareAsync(ExperimentRunQuery query) =>
        (await SelectAsync(query)).Table;

    /// <summary>Counts all runs that match a selection's filter.</summary>
    public async Task<long> CountAsync(RunSelection selection) =>
        selection is { Table.Next: null, Search.Offset: 0 }
            ? selection.Runs.Count
            : await _scope.Store.CountRunsAsync(selection.Search, context.RequestAborted);

    public async Task<RunSelection> SelectAsync(ExperimentRunQuery query)
    {
        var filter = SearchGrammar.Runs.ParseFilter(query.Filter);
        if (NameContains is { Length: > 0 } name)
            filter = [.. filter, SearchGrammar.RunNameContains(name)];

        var order = SearchGrammar.Runs.ParseOrderBy(query.OrderBy);
        RequireValidSelection(query);

        await _scope.CatchUpAsync();
        var experiments = await FindExperimentsAsync(query.Experiments);
        var search = new RunQuery([.. experiments.Keys])
        {
            Filter = filter,
            OrderBy = order,
            SortsNumbersByValue = SortsNumbersByValue,
            Offset = query.Offset,
            Limit = query.Limit ?? DefaultRuns,
        };

        var page =
            query.Runs.Count == 0
                ? await _scope.Store.SearchRunsAsync(search, context.RequestAborted)
                : new SearchPage<TrackedRun>(await FindRunsAsync(query.Runs, search), null);
        return new RunSelection(RunTables.Of(page, experiments, search), page.Items, search);
    }

    private void RequireValidSelection(ExperimentRunQuery query)
    {
        if (query.Runs.Count > MaxNamedRuns)
            throw new InvalidInputException(
                $"The parameter 'run' can name at most {MaxNamedRuns} runs, got {query.Runs.Count}. To compare more runs, use a filter instead."
            );
        if (
            query.Runs.Count > 0
            && (
                query is not { Filter: null, OrderBy: [], Offset: 0, Limit: null }
                || NameContains is { Length: > 0 }
            )
        )
            throw new InvalidInputException(
                "The parameter 'run' cannot be combined with filter, orderBy, offset or limit. Remove either 'run' or those other parameters."
            );
    }

    /// <summary>Returns the names of experiments by their IDs.</summary>
    private async Task<Dictionary<long, string>> FindExperimentsAsync(IReadOnlyList<string> names)
    {
        var readable = (await _scope.ListExperimentsAsync())
            .Where(experiment => !experiment.IsDeleted)
            .ToList();
        if (names.Count == 0)
            return readable.ToDictionary(
                experiment => experiment.Id,
                experiment => experiment.Name
            );

        var found = new Dictionary<long, string>();
        foreach (var name in names)
        {
            // Lists show full names, whereas a script knows only the name within its project.
            var experiment = readable.Find(each => each.Name == name)
                ?? readable.Find(each => each.Name == _scope.FullName(name))
                ?? throw new NotFoundException(
                    $"Experiment '{name}' was not found. List the experiments with 'oml experiment list'."
                );
            found[experiment.Id] = experiment.Name;
        }

        return found;
    }

    private async Task<List<TrackedRun>> FindRunsAsync(
        IReadOnlyList<string> references,
        RunQuery search
    )
    {
        List<TrackedRun> runs = [];
        foreach (var reference in references)
            runs.Add(
                await FindByIdAsync(reference, search) ?? await FindByNameAsync(reference, search)
            );

        return [.. runs.DistinctBy(run => run.Info.Id)];
    }

    private async Task<TrackedRun?> FindByIdAsync(string id, RunQuery search)
    {
        var runs = await _scope.Store.GetRunsAsync(
            [id, MirroredRunIds.OfTrainingRun(id)],
            context.RequestAborted
        );
        return runs.FirstOrDefault(run =>
            !run.Info.IsDeleted && search.ExperimentIds.Contains(run.Info.ExperimentId)
        );
    }

    private async Task<TrackedRun> FindByNameAsync(string name, RunQuery search)
    {
        var named = SearchGrammar.Runs.ParseFilter("run_name = ''")[0] with { Text = name };
        var page = await _scope.Store.SearchRunsAsync(
            search with
            {
                Filter = [named],
                Limit = 2,
            },
            context.RequestAborted
        );
        return page.Items switch
        {
            [] => throw new NotFoundException(
                $"No run has the ID or name '{name}'. List the runs with 'oml tracked-run list'."
            ),
            [var only] => only,
            var several => throw new InvalidInputException(
                $"Several runs have the name '{name}', such as {several[0].Info.Id} and {several[1].Info.Id}. Give the run's ID instead."
            ),
        };
    }
}
