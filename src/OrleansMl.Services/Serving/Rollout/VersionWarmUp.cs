using System.Data.Common;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Serving.Rollout;

/// <summary>
/// Warms up a version on every serving silo before it receives traffic. Each silo loads it, which runs it once, and its outputs on the golden
/// sample are compared with those from training. Thread-safe.
/// </summary>
public sealed class VersionWarmUp(
    IServingSilos silos,
    IModelSource source,
    ILocalArtifacts artifacts,
    IOptions<RoutingOptions> options,
    TimeProvider time
)
{
    /// <summary>
    /// Warms up a version on all current serving silos. At least half must pass, and none may reject it. A silo that is too slow keeps
    /// its previous route while it loads the version.
    /// </summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="ConflictException">Some silos cannot serve the version; the message lists them with reasons.</exception>
    /// <exception cref="UnavailableException">A silo's disk is full, or most silos did not respond. They may have just failed, which the cluster detects within seconds.</exception>
    public async Task WarmAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        var record = await source.FindVersionAsync(version, cancellationToken)
            ?? throw new NotFoundException($"Model version {version} was not found.");
        // A pipeline has no model file. Its steps are separate versions that are already served.
        if (record.Pipeline is not null)
            return;
        GoldenSample? sample = null;
        if (record.Golden is { } golden)
        {
            using var file = await artifacts.AcquireAsync(golden, cancellationToken);
            sample = GoldenSample.Parse(await File.ReadAllBytesAsync(file.Path, cancellationToken));

            // Requests cannot ask for the scores that postprocessing replaces. They were compared at registration.
            sample = sample with
            {
                Outputs =
                [
                    .. sample.Outputs.Where(output =>
                        record.Signature.Outputs.Any(served => served.Name == output.Name)
                    ),
                ],
            };
        }

        var attempts = silos
            .Names.Select(silo =>
                (Silo: silo, Error: TryAsync(silo, version, sample, cancellationToken))
            )
            .ToList();
        await WaitForSilosAsync(attempts.ConvertAll(attempt => attempt.Error), cancellationToken);

        var passed = 0;
        List<string> rejections = [];
        List<string> full = [];
        List<string> silent = [];
        foreach (var (silo, attempt) in attempts)
        {
            var error = attempt.IsCompleted
                ? await attempt
                : new SiloUnreachableException("the silo has not responded yet.");
            if (error is null)
                passed++;
            else if (DiskSpace.IsFull(error))
                full.Add($"Silo '{silo}': {error.Message}");
            else if (!SaysNothingAboutVersion(error))
                rejections.Add($"Silo '{silo}': {error.Message}");
            // Ignore silos that have left, since they serve no requests.
            else if (silos.Names.Contains(silo))
                silent.Add($"Silo '{silo}': {error.Message}");
        }
        if (rejections.Count > 0)
            throw new ConflictException(
                $"Model version {version} is not ready to serve, so traffic was not switched to it and nothing was changed. {string.Join(' ', rejections.Concat(full).Concat(silent))} Fix the problem, or force the change."
            );
        if (full.Count > 0)
            throw new UnavailableException(
                $"Model version {version} could not be loaded because a disk is full, so nothing was changed. {string.Join(' ', full)}"
            );
        if (silent.Count > passed)
            throw new UnavailableException(
                $"Too few silos responded while model version {version} was being loaded, so nothing was changed. {string.Join(' ', silent)} Wait a few seconds for the cluster to detect any failed silo, then try again."
            );
    }

    /// <summary>Warms every version that a traffic section names.</summary>
    /// <exception cref="NotFoundException">A referenced version does not exist.</exception>
    /// <exception cref="ConflictException">A silo cannot serve one of the versions.</exception>
    public async Task WarmAsync(
        string model,
        TrafficPolicy traffic,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await source.FindAsync(model, cancellationToken)
            ?? throw new NotFoundException($"Model '{model}' was not found.");
        var versions = TrafficPolicyChecks
            .References(traffic)
            .Select(reference => VersionReferences.Resolve(snapshot, reference))
            .Distinct();
        foreach (var version in versions)
            await WarmAsync(version, cancellationToken);
    }

    private static bool SaysNothingAboutVersion(Exception? error) =>
        error
            is SiloUnreachableException
                or UnavailableException { IsOutage: true }
                or DbException
                or ArtifactStoreException
                or TimeoutException
        || (error is not null && SaysNothingAboutVersion(error.InnerException));

    /// <summary>Waits for all attempts, but only briefly once half of them have passed.</summary>
    private async Task WaitForSilosAsync(
        List<Task<Exception?>> attempts,
        CancellationToken cancellationToken
    )
    {
        var passed = 0;
        await foreach (var attempt in Task.WhenEach(attempts).WithCancellation(cancellationToken))
        {
            if (await attempt is null && 2 * ++passed >= attempts.Count)
                break;
        }

        Task all = Task.WhenAll(attempts);
        await all.WaitAsync(
                TimeSpan.FromSeconds(options.Value.SlowSiloSeconds),
                time,
                cancellationToken
            )
            .ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
                    | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
        cancellationToken.ThrowIfCancellationRequested();
    }

    // Returns the error, because nobody awaits the attempt of a slow silo.
    private async Task<Exception?> TryAsync(
        string silo,
        ModelVersionId version,
        GoldenSample? sample,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await VerifyAsync(silo, version, sample, cancellationToken);
            return null;
        }
        catch (Exception error)
        {
            return error;
        }
    }

    private async Task VerifyAsync(
        string silo,
        ModelVersionId version,
        GoldenSample? sample,
        CancellationToken cancellationToken
    )
    {
        await silos.LoadAsync(silo, version, cancellationToken);
        // The NaN may come from generated inputs, and a classifier would reject them.
        if (sample is null || sample.Outputs.Any(ClassScores.HasNaN))
            return;
        var response = await silos.PredictAsync(
            silo,
            version,
            new InferenceRequest
            {
                Inputs = sample.Inputs,
                Outputs = [.. sample.Outputs.Select(output => output.Name)],
            },
            cancellationToken
        );
        if (sample.Outputs.Count > 0)
            GoldenCheck.Verify(response.Outputs, sample);
    }
}
