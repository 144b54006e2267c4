namespace OrleansMl.Core.Training.Tasks;

/// <summary>A feature of the cluster that not every task supports; see <see cref="TaskDescriptor.FindObstacle"/>.</summary>
public enum TaskCapability
{
    /// <summary>Continuing a version with <c>rows: new</c>, which scores one fit and serves a refit.</summary>
    Updates,

    /// <summary>Reports that evaluate a dataset's rows.</summary>
    Reports,

    /// <summary>Attributing a prediction to its inputs.</summary>
    Explanations,

    /// <summary>Treating the rows of requests as a sample like the dataset's: input monitoring compares them, and continuous training stores them.</summary>
    RowSamples,

    /// <summary>A learner's correction of the outputs per key.</summary>
    Corrections,

    /// <summary>Hiding the items that the serving policy lists as withdrawn.</summary>
    Withdrawals,
}
