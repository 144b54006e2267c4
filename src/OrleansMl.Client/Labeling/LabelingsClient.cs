using System.Text.Json;
using OrleansMl.Client.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Labeling;

/// <summary>Manages labelings, which are sets of labeling functions for weak supervision. A label model combines the functions' votes into probabilistic labels.</summary>
public sealed class LabelingsClient : ILabelingsClient
{
    private const string Root = "api/v1/labelings";
    private readonly GatewayTransport _transport;
    private readonly WorkClient _work;

    internal LabelingsClient(GatewayTransport transport)
    {
        _transport = transport;
        _work = new WorkClient(transport);
    }

    /// <summary>Creates or updates a labeling. Saving the same document again has no effect.</summary>
    /// <param name="labeling">The labeling's name.</param>
    /// <param name="document">The labeling's definition as YAML or JSON, including its dataset, classes and labeling functions.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the document may already have been saved.</param>
    /// <exception cref="OrleansMlException">
    /// The document is invalid (<c>invalid_config</c>, with error locations), the labeling does not match its dataset
    /// (<c>invalid_input</c>), or the cluster did not respond.
    /// </exception>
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
    /// <param name="search">
    /// The words to search for, or null to list all labelings. The search covers names, datasets, classes, functions and descriptions.
    /// </param>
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

    /// <summary>Gets a labeling definition, including the version of each function that it uses.</summary>
    /// <param name="labeling">The labeling's name.</param>
    /// <param name="version">The version number, or null for the newest version.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The labeling does not exist, or the cluster did not respond.</exception>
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

    /// <summary>Measures each labeling function's coverage, overlaps, conflicts and accuracy, and waits for the result.</summary>
    /// <param name="labeling">The labeling, as <c>name</c> or <c>name@version</c>.</param>
    /// <param name="dataset">The dataset version to analyze. The default is the dataset named in the labeling definition.</param>
    /// <param name="examples">The number of example rows to return per labeling function, 0 to 100.</param>
    /// <param name="function">The labeling function for which to return example rows, or null to return examples for all functions.</param>
    /// <param name="cancellationToken">Cancels the wait for the result, but the task continues on the cluster.</param>
    /// <exception cref="OrleansMlException">The labeling does not exist, a labeling function failed, or the cluster did not respond.</exception>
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

    /// <summary>Fits the label model and writes a dataset version with probabilistic labels. The method waits until both are done.</summary>
    /// <param name="labeling">The labeling, as <c>name</c> or <c>name@version</c>.</param>
    /// <param name="dataset">The dataset version to label. The default is the dataset named in the labeling definition.</param>
    /// <param name="cancellationToken">Cancels the wait for the result, but the task continues on the cluster.</param>
    /// <returns>The labeled dataset version. If nothing has changed since the labeling was last applied, the existing version is returned.</returns>
    /// <exception cref="OrleansMlException">The labeling does not exist, a labeling function failed, no row received a label, or the cluster did not respond.</exception>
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
            ? JsonSerializer.Deserialize<T>(task.Result!, ResponseJson.Options)!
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
