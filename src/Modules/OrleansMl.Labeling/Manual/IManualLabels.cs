namespace OrleansMl.Labeling.Manual;

/// <summary>Reads the labels that people gave to the rows of a labeling.</summary>
public interface IManualLabels
{
    /// <summary>Returns a number that grows with every change, also across a deletion; 0 if the labeling never had labels.</summary>
    Task<long> GetRevisionAsync(string labeling, CancellationToken cancellationToken);

    /// <summary>Returns the class that people agreed on for each labeled row.</summary>
    Task<ManualLabelSet> ReadAsync(string labeling, CancellationToken cancellationToken);

    /// <summary>Deletes all labels of a labeling; does nothing if it has none.</summary>
    Task DeleteAsync(string labeling, CancellationToken cancellationToken);
}
