using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Core.Tests.Serving.Traffic;
using OrleansMl.Services.Serving.Caching;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Core.Tests.Serving.Caching;

/// <summary>A response cache over a predictor that counts its runs.</summary>
internal sealed class CacheWorld : IInferenceObserver, IDisposable
{
    public CacheWorld(long maxBytes = 64L << 20)
    {
        Counters = new ServingCounters(Time);
        Cache = new ResponseCache(
            Counters,
            Options.Create(new ResponseCacheOptions { MaxBytes = maxBytes }),
            Time
        );
        Models = new ModelPredictor(
            new ModelRoutes(
                new FakeModelSource(),
                Options.Create(new RoutingOptions()),
                Time,
                NullLogger<ModelRoutes>.Instance
            ),
            Predictor,
            TrafficWorld.Router(Time),
            [this],
            cache: Cache
        );
    }

    public FakeTimeProvider Time { get; } = new();

    public CountingPredictor Predictor { get; } = new();

    public ServingCounters Counters { get; }

    public ResponseCache Cache { get; }

    public ModelPredictor Models { get; }

    public CachePolicy? Policy { get; set; } = new();

    public long Revision { get; set; } = 1;

    public bool IsPipeline { get; set; }

    /// <summary>Whether any call was reported to monitoring.</summary>
    public bool WasObserved { get; private set; }

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask<InferenceResponse> CallAsync(
        int version,
        InferenceRequest request,
        CancellationToken? cancel = null
    ) =>
        Models.PredictAsync(
            new InferenceRoute(
                new InferenceCall("churn", ""),
                new ModelVersionId("churn", version),
                new RouteSnapshot(
                    TrafficWorld.Model() with
                    {
                        IsPipeline = IsPipeline,
                    },
                    new ServingPolicySnapshot
                    {
                        Model = "churn",
                        Revision = Revision,
                        Policy = new ServingPolicy { Cache = Policy },
                    },
                    0
                )
            ),
            request,
            cancel ?? Cancel
        );

    public static InferenceRequest Request(params float[] values) =>
        new()
        {
            Id = $"r{values[0]}",
            Inputs =
            [
                new InferenceTensor
                {
                    Name = "x",
                    Datatype = "FP32",
                    Shape = [values.Length],
                    Data = MemoryMarshal.AsBytes(values.AsSpan()).ToArray(),
                },
            ],
        };

    public void OnPrediction(
        in InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response
    ) => WasObserved = true;

    public void Dispose() => Cache.Dispose();
}
