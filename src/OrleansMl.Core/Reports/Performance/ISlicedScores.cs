using OrleansMl.Contracts.Training;
using OrleansMl.Core.Reports.Performance.Slices;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>The items that slices and groups are formed of, with their errors. An item is a row, or a whole query.</summary>
internal interface ISlicedScores
{
    ReportContext Context { get; }

    /// <summary>What the items are, in the plural.</summary>
    string Items { get; }

    /// <summary>The positions of all items.</summary>
    int[] All { get; }

    /// <summary>Each item's error. Only their order matters.</summary>
    double[] Errors { get; }

    RowDependence Dependence { get; }

    /// <summary>The metric that corresponds to <see cref="Errors"/>.</summary>
    string MainMetric { get; }

    /// <summary>Whether a large error means a wrong prediction. Without labels, it means a flagged row.</summary>
    bool HasLabels => true;

    /// <summary>Returns <see cref="MainMetric"/> for some items.</summary>
    double MainScore(IEnumerable<int> rows);

    /// <summary>Returns its 95% interval; null if the items are too few.</summary>
    ConfidenceInterval? MainInterval(int[] rows);

    /// <summary>Returns the main metric and the others of a group, in the order of a table's columns.</summary>
    Dictionary<string, double> ScoreGroup(int[] rows);

    /// <summary>Returns whether a weak slice deserves a warning.</summary>
    bool IsSevere(int[] rows);

    /// <summary>Returns the search over the columns that describe the items.</summary>
    SliceSearch CreateSearch();

    /// <summary>Returns each item's group; null if the column has no single value per item.</summary>
    BinnedColumn? GroupBy(string column);
}
