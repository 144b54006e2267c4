using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;

namespace OrleansMl.Services.Keys;

/// <summary>The operations on learners, for the gateway, the console and <see cref="ILearnerGrain"/>, which describes them. Thread-safe.</summary>
public interface ILearners
{
    Task PutAsync(GroupId learner, LearnerSpec spec, CancellationToken cancellationToken);

    Task<LearnerSnapshot> GetAsync(GroupId learner, int top, CancellationToken cancellationToken);
}
