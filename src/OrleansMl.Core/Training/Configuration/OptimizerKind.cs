namespace OrleansMl.Core.Training.Configuration;

public enum OptimizerKind
{
    /// <summary>Stochastic gradient descent with optional momentum.</summary>
    Sgd,

    /// <summary>Adam (Kingma and Ba 2015).</summary>
    Adam,

    /// <summary>Adam with decoupled weight decay (Loshchilov and Hutter 2019).</summary>
    AdamW,

    /// <summary>Newton's method in double precision, which solves linear and logistic models to convergence.</summary>
    Newton,
}
