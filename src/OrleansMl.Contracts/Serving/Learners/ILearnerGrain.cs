using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>
/// The entry point to a topic's learners. The grain's key is the topic's name. It runs on the silo that receives the call, and forwards
/// to the silo that owns the key. Rows are UTF-8 JSON objects. <c>OrleansMlContext.Learner</c> offers these calls with your own classes.
/// </summary>
[Alias("oml.ILearnerGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Topic)]
public interface ILearnerGrain : IGrainWithStringKey
{
    /// <summary>Creates a learner or replaces its settings, and creates its topics if necessary.</summary>
    /// <exception cref="InvalidInputException">A setting is invalid, or the model is not supported.</exception>
    /// <exception cref="ConflictException">The name is taken, or the topic's events are not partitioned by this key.</exception>
    [Alias("Put")]
    [ClientAccess(Permission.Operate, OwnerOnly = true, Action = "learner.put", Kind = "topic")]
    Task PutAsync(string learner, LearnerSpec spec, CancellationToken cancellationToken);

    /// <summary>Returns a learner's state, with up to <paramref name="top"/> keys (0 to 100).</summary>
    /// <exception cref="NotFoundException">No such learner.</exception>
    [Alias("Get")]
    [ClientAccess(Permission.Read, OwnerOnly = true)]
    Task<LearnerSnapshot> GetAsync(string learner, int top, CancellationToken cancellationToken);

    /// <summary>Stores an event durably, and returns once its key has learned it. An ID that the topic already has is not learned again.</summary>
    /// <exception cref="InvalidInputException">The row does not fit the learner.</exception>
    /// <exception cref="UnavailableException">The event may be stored, but was not learned in time. Repeat the call with the same ID.</exception>
    [Alias("Learn")]
    [ClientAccess(Permission.Report, OwnerOnly = true)]
    Task<LearnResult> LearnAsync(
        string learner,
        string key,
        string id,
        ReadOnlyMemory<byte> row,
        CancellationToken cancellationToken
    );

    /// <summary>Predicts 1 to 1,000 rows for a key, without learning them.</summary>
    /// <exception cref="InvalidInputException">A row does not fit the learner.</exception>
    [Alias("Predict")]
    [ClientAccess(Permission.Predict, OwnerOnly = true)]
    Task<KeyPredictions> PredictAsync(
        string learner,
        string key,
        IReadOnlyList<ReadOnlyMemory<byte>> rows,
        bool explain,
        CancellationToken cancellationToken
    );

    /// <summary>Makes a key forget its events. Repeating the call with the same ID has no further effect.</summary>
    /// <exception cref="NotFoundException">No such learner.</exception>
    [Alias("Reset")]
    [ClientAccess(Permission.Report, OwnerOnly = true)]
    Task ResetAsync(string learner, string key, string id, CancellationToken cancellationToken);
}
