namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Removes rows and redacts cells, a batch at a time.</summary>
public interface IRowFilter
{
    /// <summary>The number of rows removed so far.</summary>
    long RemovedRows { get; }

    /// <summary>The number of cells redacted so far.</summary>
    long RedactedCells { get; }

    /// <summary>Returns the remaining rows with their splits, in order. It may change the batch's own arrays.</summary>
    DatasetBatch Apply(DatasetBatch batch, Func<int, bool>? alsoRemoves = null);
}
