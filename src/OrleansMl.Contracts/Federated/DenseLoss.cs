namespace OrleansMl.Contracts.Federated;

/// <summary>The loss function for training dense layers.</summary>
public enum DenseLoss
{
    /// <summary>Categorical cross-entropy, with one output per class.</summary>
    Softmax = 0,

    /// <summary>Binary cross-entropy, with one output.</summary>
    Sigmoid = 1,

    /// <summary>Squared error of each output.</summary>
    Squared = 2,
}
