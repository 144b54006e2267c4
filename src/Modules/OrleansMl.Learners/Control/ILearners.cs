using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;

namespace OrleansMl.Learners.Control;

/// <summary>The operations on learners, for the gateway, the console and <see cref="ILearnerGrain"/>, which describes them. Thread-safe.</summary>
public interface ILearners
{
    Task<IReadOnlyList<ChangeEffect>> PutAsync(
        GroupId learner,
        LearnerSpec spec,
        CancellationToken cancellationToken
    );

    /// <summary>Returns what <see cref="PutAsync"/> would do to the keys; nothing for a new or unchanged learner.</summary>
    Task<IReadOnlyList<ChangeEffect>> CheckAsync(
        GroupId learner,
        LearnerSpec spec,
        CancellationToken cancellationToken
    );

    Task<LearnerSnapshot> GetAsync(GroupId learner, int top, CancellationToken cancellationToken);
}
