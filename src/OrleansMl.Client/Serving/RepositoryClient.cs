using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving;

/// <summary>Loads and unloads model versions and reads their statistics, through the Open Inference Protocol.</summary>
public sealed class RepositoryClient : IRepositoryClient
{
    private readonly GatewayTransport _transport;

    internal RepositoryClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Lists all model versions with their loading states.</summary>
    /// <param name="readyOnly">Whether to list only ready versions.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<IReadOnlyList<RepositoryEntry>> IndexAsync(
        bool readyOnly = false,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("v2/repository/index")
            .PostAsync<IReadOnlyList<RepositoryEntry>>(
                GatewayContent.Json(new { ready = readyOnly }),
                cancellationToken
            );

    /// <summary>Loads a version on every serving silo.</summary>
    /// <param name="model">The model.</param>
    /// <param name="reference">
    /// The version, given as a version number, an alias or <c>latest</c>. If no reference is given, the call applies to the version that is
    /// currently served.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the version may already have been loaded.</param>
    /// <exception cref="OrleansMlException">The version does not exist, the version can't be loaded (<c>unavailable</c>), or the cluster did not respond.</exception>
    public Task LoadAsync(
        string model,
        string? reference = null,
        CancellationToken cancellationToken = default
    ) => ChangeAsync(model, "load", reference, cancellationToken);

    /// <summary>Unloads a model version. Requests for an unloaded version are rejected until the version is loaded again.</summary>
    /// <param name="model">The model.</param>
    /// <param name="reference">
    /// The version, given as a version number, an alias or <c>latest</c>. If no reference is given, the call applies to the version that is
    /// currently served.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the version may already have been unloaded.</param>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public Task UnloadAsync(
        string model,
        string? reference = null,
        CancellationToken cancellationToken = default
    ) => ChangeAsync(model, "unload", reference, cancellationToken);

    /// <summary>Gets the serving statistics of each model version, summed over all silos. Each silo counts from the time it started.</summary>
    /// <param name="model">The model's name, or null for all models that have received requests.</param>
    /// <param name="reference">
    /// The version, given as a version number, an alias or <c>latest</c>. If no reference is given, the result covers all versions of the
    /// model that have received requests.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The model or version does not exist, or the cluster did not respond.</exception>
    public async Task<IReadOnlyList<VersionStatistics>> StatisticsAsync(
        string? model = null,
        string? reference = null,
        CancellationToken cancellationToken = default
    )
    {
        var path = _transport.At("v2/models");
        if (model is not null)
            path.Add(model);
        if (model is not null && reference is not null)
            path.Add("versions", reference);
        var call = path.Add("stats").Get();
        var body = await _transport.SendAsync<JsonElement>(call, cancellationToken);
        try
        {
            return [.. body.GetProperty("model_stats").EnumerateArray().Select(Read)];
        }
        catch (Exception e)
            when (e is KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.UnexpectedAnswer,
                $"{call} returned a body that can't be read as statistics: {e.Message}",
                innerException: e
            );
        }
    }

    private async Task ChangeAsync(
        string model,
        string change,
        string? reference,
        CancellationToken cancellationToken
    )
    {
        using var _ = await _transport.SendAsync(
            _transport.At("v2/repository/models").Add(model, change).Call(HttpMethod.Post) with
            {
                Content = GatewayContent.Json(
                    reference is null
                        ? (object)new { }
                        : new { parameters = new { version = reference } }
                ),
            },
            cancellationToken
        );
    }

    private static VersionStatistics Read(JsonElement of)
    {
        var inference = of.GetProperty("inference_stats");
        return new VersionStatistics
        {
            Version = new ModelVersionId(
                of.GetProperty("name").GetString()!,
                int.Parse(of.GetProperty("version").GetString()!, CultureInfo.InvariantCulture)
            ),
            LastInferenceMilliseconds = of.GetProperty("last_inference").GetInt64(),
            InferenceCount = of.GetProperty("inference_count").GetInt64(),
            ExecutionCount = of.GetProperty("execution_count").GetInt64(),
            Success = Duration(inference, "success"),
            Fail = Duration(inference, "fail"),
            Queue = Duration(inference, "queue"),
            ComputeInput = Duration(inference, "compute_input"),
            ComputeInfer = Duration(inference, "compute_infer"),
            ComputeOutput = Duration(inference, "compute_output"),
            CacheHit = Duration(inference, "cache_hit"),
            CacheMiss = Duration(inference, "cache_miss"),
            Engines = of.TryGetProperty("engines", out var engines)
                ? engines.Deserialize<IReadOnlyList<ServingEngine>>(ResponseJson.Options)
                : null,
            Placements = of.TryGetProperty("placements", out var placements)
                ? placements.Deserialize<IReadOnlyList<ModelPlacement>>(ResponseJson.Options)
                : null,
            Batches =
            [
                .. of.GetProperty("batch_stats")
                    .EnumerateArray()
                    .Select(batch => new BatchStatistics
                    {
                        BatchSize = batch.GetProperty("batch_size").GetInt32(),
                        ComputeInput = Duration(batch, "compute_input"),
                        ComputeInfer = Duration(batch, "compute_infer"),
                        ComputeOutput = Duration(batch, "compute_output"),
                    }),
            ],
        };
    }

    private static DurationStatistics Duration(JsonElement of, string name)
    {
        var duration = of.GetProperty(name);
        return new DurationStatistics(
            duration.GetProperty("count").GetInt64(),
            duration.GetProperty("ns").GetInt64()
        );
    }
}
