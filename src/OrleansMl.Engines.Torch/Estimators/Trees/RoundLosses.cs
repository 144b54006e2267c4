namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>The losses of one output after a boosting round.</summary>
/// <param name="Train">The loss on the training rows.</param>
/// <param name="Validation">The loss on the validation rows; null if there are none.</param>
internal readonly record struct RoundLosses(double Train, double? Validation);
