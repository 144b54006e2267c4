using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Client.Typed;

/// <summary>A learner, with your own class as its events. Thread-safe.</summary>
/// <typeparam name="TRow">The class of an event. Its property names may differ from the fields in letter case and underscores.</typeparam>
public interface ILearner<in TRow>
{
    /// <summary>Creates the learner or replaces its settings. Every silo may call this at startup.</summary>
    /// <exception cref="OrleansMlException">A setting is invalid, the name is taken, or the cluster did not respond.</exception>
    Task CreateAsync(LearnerSpec settings, CancellationToken cancellationToken = default);

    /// <summary>Returns the learner's progress and scores, with up to <paramref name="top"/> keys (0 to 100).</summary>
    /// <exception cref="OrleansMlException">The learner does not exist, or the cluster did not respond.</exception>
    Task<LearnerSnapshot> GetStatusAsync(
        int top = 0,
        CancellationToken cancellationToken = default
    );

    /// <summary>Returns the model of one key, without contacting the cluster.</summary>
    IKeyModel<TRow> ForKey(string key);
}
