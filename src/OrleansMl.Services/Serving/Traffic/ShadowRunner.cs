using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Traffic;

/// <summary>Replays queued requests against shadow versions with bounded concurrency and compares the predictions. Shadows never affect callers.</summary>
public sealed partial class ShadowRunner(
    ShadowQueue queue,
    TrafficCounters counters,
    IVersionPredictor predictor,
    IOptions<TrafficOptions> options,
    TimeProvider time,
    ILogger<ShadowRunner> logger,
    ModelSignatures? signatures = null,
    TaskRuntimes? tasks = null
)
{
    private long _failures;

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            Enumerable
                .Range(0, options.Value.ShadowConcurrency)
                .Select(_ => WorkAsync(cancellationToken))
        );

    private async Task WorkAsync(CancellationToken cancellationToken)
    {
        await foreach (var call in queue.Reader.ReadAllAsync(cancellationToken))
        {
            var counts = counters.Shadow(call.Stage, call.Version, call.Shadow.Version);
            try
            {
                var request = await RequestForShadowAsync(call, cancellationToken);
                var started = time.GetTimestamp();
                var response = await predictor.PredictAsync(
                    call.Shadow,
                    request,
                    cancellationToken
                );
                var seconds = time.GetElapsedTime(started).TotalSeconds;
                var found = OutputComparison.Compare(call.Response.Outputs, response.Outputs);
                response.Release();
                counts.Add(tally => found.AddTo(tally, call.Seconds, seconds));
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                throw;
            }
            catch (Exception error)
            {
                counts.Add(tally => tally with { Failed = tally.Failed + 1 });
                // A broken shadow fails every request, so log only the first and every 1,000th failure. The counters have the total.
                if (Interlocked.Increment(ref _failures) % 1000 == 1)
                    LogFailed(error, call.Shadow.ToString());
            }
            finally
            {
                queue.Release(call);
            }
        }
    }

    // The request was packed in the column order of the version that served it.
    private async Task<InferenceRequest> RequestForShadowAsync(
        ShadowCall call,
        CancellationToken cancellationToken
    )
    {
        if (signatures is null)
            return call.Request;

        var served = await signatures.GetAsync(
            new(call.Shadow.Name, call.Version),
            cancellationToken
        );
        var shadow = await signatures.GetAsync(call.Shadow, cancellationToken);
        var request = call.Request with
        {
            Inputs = PackedInputs.Repack(call.Request.Inputs, served.Inputs, shadow),
        };
        return tasks is null
            ? request
            : await tasks
                .Of(shadow)
                .AdaptToShadowAsync(call.Shadow, shadow, request, cancellationToken);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "A request to shadow version {Version} failed; only one in 1,000 further failures is logged."
    )]
    private partial void LogFailed(Exception exception, string version);
}
