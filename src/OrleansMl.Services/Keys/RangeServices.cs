using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Keys;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Events;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Keys;

/// <summary>Dependencies shared by this silo's key ranges.</summary>
internal sealed record RangeServices(
    IKeyStore Store,
    IEventLog Log,
    EventSignals Signals,
    ModelPredictor Models,
    ModelRoutes Routes,
    ModelSignatures Signatures,
    IModelSource Versions,
    IPredictionJson Json,
    IProjects Projects,
    IQualityStore Quality,
    IGrainFactory Grains,
    IOptions<EventConsumerOptions> Options,
    TimeProvider Time,
    ILogger<KeyRange> Logger
)
{
    /// <summary>Returns the version that a learner's reference stands for now; null for a detector.</summary>
    /// <exception cref="NotFoundException">No such model or version.</exception>
    public async ValueTask<int?> ResolveAsync(
        LearnerSpec spec,
        CancellationToken cancellationToken
    ) =>
        spec.Model is null
            ? null
            : ModelRoutes
                .Resolve((await Routes.GetAsync(spec.Model, cancellationToken)).Model, spec.Version)
                .Version;
}
