using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Experiments;

namespace OrleansMl.Client.Experiments;

/// <summary>
/// Lists experiments and compares their runs. A run can come from an MLflow client, from training on the cluster, or from a hyperparameter search.
/// </summary>
public sealed class ExperimentsClient : IExperimentsClient
{
    private const int PageSize = 500;

    private readonly GatewayTransport _transport;

    internal ExperimentsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Lists the experiments that the caller may read, newest first.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async IAsyncEnumerable<ExperimentSummary> ListAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        int? offset = 0;
        while (offset is { } from)
        {
            var page = await _transport
                .At("api/v1/experiments")
                .With("offset", from)
                .With("limit", PageSize)
                .GetAsync<ExperimentPage>(cancellationToken);
            foreach (var experiment in page.Items)
                yield return experiment;

            offset = page.Next > from ? page.Next : null;
        }
    }

    /// <summary>Gets a page of runs with their parameters and latest metrics. The result also lists the parameters that differ between the runs.</summary>
    /// <exception cref="OrleansMlException">
    /// The filter or sort order is malformed (<c>invalid_input</c>), an experiment or run does not exist (<c>not_found</c>), or the cluster
    /// did not respond.
    /// </exception>
    public Task<ExperimentRunTable> CompareRunsAsync(
        ExperimentRunQuery query,
        CancellationToken cancellationToken = default
    ) => Path("runs", query).GetAsync<ExperimentRunTable>(cancellationToken);

    /// <summary>Writes runs to a CSV file, with all their metrics, parameters and tags.</summary>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">
    /// The query has no limit and matches more than 50,000 runs (<c>invalid_input</c>). The method also throws the same errors as
    /// <see cref="CompareRunsAsync"/>.
    /// </exception>
    public Task<long> DownloadRunsAsync(
        ExperimentRunQuery query,
        string file,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(file);
        var call = Path("runs.csv", query).Get() with { Accept = "text/csv", Transfer = true };
        return new FileDownload(_transport, call, file) { HasChecksum = false }.RunAsync(
            cancellationToken
        );
    }

    private GatewayPath Path(string resource, ExperimentRunQuery query)
    {
        ArgumentNullException.ThrowIfNull(query);
        var path = _transport.At("api/v1/experiments").Add(resource);
        foreach (var experiment in query.Experiments)
            path.With("experiment", experiment);
        foreach (var run in query.Runs)
            path.With("run", run);
        foreach (var key in query.OrderBy)
            path.With("orderBy", key);

        return path.With("filter", query.Filter)
            .With("offset", query.Offset == 0 ? null : query.Offset)
            .With("limit", query.Limit);
    }
}
