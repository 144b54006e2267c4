namespace OrleansMl.Client.Federated;

/// <summary>
/// A function that trains a model on the device's examples. The function updates <see cref="LocalTask.Weights"/> in place according to the
/// task's plan, and returns training statistics.
/// </summary>
/// <param name="task">The initial weights and the plan.</param>
/// <param name="cancellationToken">A token that is cancelled when the session or the round ends.</param>
public delegate Task<LocalUpdate> LocalTraining(
    LocalTask task,
    CancellationToken cancellationToken
);
