using System.Text.Json;
using OrleansMl.Client.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Labeling;

/// <summary>Manages labelings: labeling functions whose votes a label model combines into probabilistic labels.</summary>
public sealed class LabelingsClient : ILabelingsClient
{
    private const string Root = "api/v1/labelings";
    private readonly GatewayTransport _transport;
    private readonly WorkClient _work;

    internal LabelingsClient(GatewayTransport transport) =>
        (_transport, _work) = (transport, new WorkClient(transport));

    /// <summary>Creates or updates a labeling; saving the same document again has no effect.</summary>
    /// <param name="labeling">Its name.</param>
    /// <param name="document">YAML or JSON: dataset, classes, functions and more.</param>
    /// <param name="cancellationToken">Cancels the wait; the document may have been saved.</param>
    /// <exception cref="OrleansMlException"><c>invalid_config</c> with error locations in the document, <c>invalid_input</c> if it does not fit its dataset. Also thrown if the server does not respond.</exception>
    public Task<LabelingSnapshot> SaveAsync(
        string labeling,
        string document,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _transport
            .At(Root)
            .Add(labeling)
            .PutAsync<LabelingSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Lists labelings, newest first.</summary>
    /// <param name="search">Words to find in a labeling's name, dataset, classes, functions or description; null: all labelings.</param>
    /// <param name="limit">The maximum number of results.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<LabelingSummary> ListAsync(
        string? search = null,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At(Root)
            .With("search", search)
            .ListAsync<LabelingSummary>(limit, cancellationToken);

    /// <summary>Gets a labeling with the versions of its functions.</summary>
    /// <param name="labeling">Its name.</param>
    /// <param name="version">The version; null: the newest.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">No such labeling, or no response.</exception>
    public Task<LabelingSnapshot> GetAsync(
        string labeling,
        int? version = null,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At(Root)
            .Add(labeling)
            .With("version", version)
            .GetAsync<LabelingSnapshot>(cancellationToken);

    /// <summary>Measures each function's coverage, overlaps, conflicts and accuracy, and waits for the result.</summary>
    /// <param name="labeling"><c>name</c> or <c>name@version</c>.</param>
    /// <param name="dataset">The dataset version to analyze; null: the labeling's dataset.</param>
    /// <param name="examples">The number of example rows per function, 0 to 100.</param>
    /// <param name="function">The only function that gets examples; null: all.</param>
    /// <param name="cancellationToken">Cancels the wait; the task continues.</param>
    /// <exception cref="OrleansMlException">No such labeling, a function failed, or no response.</exception>
    public async Task<LabelingAnalysis> AnalyzeAsync(
        string labeling,
        string? dataset = null,
        int examples = 2,
        string? function = null,
        CancellationToken cancellationToken = default
    ) =>
        ResultOf<LabelingAnalysis>(
            await RunAsync(
                "label-analysis",
                new()
                {
                    ["labeling"] = labeling,
                    ["dataset"] = dataset,
                    ["examples"] = examples,
                    ["function"] = function,
                },
                cancellationToken
            )
        );

    /// <summary>Fits the label model, writes a dataset version with probabilistic labels, and waits for the result.</summary>
    /// <param name="labeling"><c>name</c> or <c>name@version</c>.</param>
    /// <param name="dataset">The dataset version to label; null: the labeling's dataset.</param>
    /// <param name="cancellationToken">Cancels the wait; the task continues.</param>
    /// <returns>The new version, or the existing one if nothing has changed since it was written.</returns>
    /// <exception cref="OrleansMlException">No such labeling, a function failed, no row has a label, or no response.</exception>
    public async Task<LabelingResult> ApplyAsync(
        string labeling,
        string? dataset = null,
        CancellationToken cancellationToken = default
    )
    {
        var task = await RunAsync(
            "label",
            new() { ["labeling"] = labeling, ["dataset"] = dataset },
            cancellationToken
        );
        var result = ResultOf<LabelingResult>(task);
        return task.ReusedFromId is null ? result : result with { IsReused = true, Computed = [] };
    }

    /// <summary>Deletes a labeling with its manual labels. Labeled datasets are kept.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task DeleteAsync(string labeling, CancellationToken cancellationToken = default)
    {
        await _transport.At(Root).Add(labeling).DeleteAsync(cancellationToken);
    }

    private static T ResultOf<T>(WorkSnapshot task) =>
        task.Phase is WorkPhase.Succeeded
            ? JsonSerializer.Deserialize<T>(task.Result!, ContractsJson.Options)!
            : throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.TaskFailed,
                task.Error ?? $"Task '{task.Id}' was cancelled."
            );

    private async Task<WorkSnapshot> RunAsync(
        string kind,
        Dictionary<string, object?> keys,
        CancellationToken cancellationToken
    )
    {
        var document = JsonSerializer.Serialize(
            keys.Where(key => key.Value is not null).ToDictionary()
        );
        var task = await _work.SubmitAsync(kind, document, cancellationToken: cancellationToken);
        await foreach (var state in _work.WatchAsync(task.Id, cancellationToken))
            task = state;

        return task;
    }
}
