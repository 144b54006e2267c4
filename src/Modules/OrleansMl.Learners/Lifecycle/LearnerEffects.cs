using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Learners.Versions;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Effects;

namespace OrleansMl.Learners.Lifecycle;

/// <summary>Finds out whether a learner's keys carry over to the version that its reference will lead to.</summary>
internal sealed class LearnerEffects(LearnerVersions learners) : ModelEffectSource
{
    public override async Task<Effect?> AssessAsync(
        ResourceUsage usage,
        ModelMove move,
        CancellationToken cancellationToken
    )
    {
        if (
            usage.Definition is not ConsumerGroupSnapshot { Learner: not null } learner
            || move.IsPlanned
            || move.Resolve(usage.Reference) is not { } version
        )
            return null;

        return await learners.FindObstacleAsync(learner, version, cancellationToken) is { } obstacle
            ? Effect.Stays(usage.User, obstacle)
            : Effect.Follows(usage.User, $"Its keys carry over to version {version}.");
    }
}
