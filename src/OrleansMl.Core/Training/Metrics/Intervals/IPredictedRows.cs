namespace OrleansMl.Core.Training.Metrics.Intervals;

/// <summary>The predictions and true values of one output, row by row.</summary>
internal interface IPredictedRows
{
    /// <summary>The number of rows; 0 when there were too many to keep.</summary>
    int Count { get; }

    /// <summary>Computes the main metrics of some of the rows. A metric that they do not define is left out.</summary>
    IEnumerable<LinearizedMetric> Linearize(int[] rows);
}
