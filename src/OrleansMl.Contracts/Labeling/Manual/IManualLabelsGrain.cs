using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The labels that people gave to a labeling's rows, keyed by the labeling's name. If the client authenticates with a token, the name in the token is used instead of the <c>annotator</c> argument.</summary>
[Alias("oml.IManualLabelsGrain")]
[ClientAccess(Permission.Read, ClientScope.None, OwnerOnly = true)]
[GrainResource(ResourceKind.Labeling)]
public interface IManualLabelsGrain : IGrainWithStringKey
{
    /// <summary>Returns the next 1 to 200 rows for a person to label.</summary>
    /// <exception cref="NotFoundException">No such labeling.</exception>
    [Alias("Next")]
    [ResponseTimeout("00:05:00")]
    Task<LabelQueue> NextAsync(
        LabelOrder order,
        int count,
        string annotator,
        CancellationToken cancellationToken
    );

    /// <summary>Changes a person's labels, and returns once the changes are durable.</summary>
    /// <exception cref="InvalidInputException">A row or class is unknown; nothing was changed.</exception>
    [ClientAccess(Permission.Train, ClientScope.None, Action = "labeling.label", Kind = "labeling")]
    [Alias("Set")]
    [ResponseTimeout("00:05:00")]
    Task<LabelReceipt> SetAsync(
        LabelChangeRequest request,
        string annotator,
        CancellationToken cancellationToken
    );

    /// <summary>Returns 1 to 200 rows whose labels are tied, disputed or probably wrong. Labeled rows are checked in parts of about 20,000; <paramref name="part"/> selects the part, starting at 1.</summary>
    [Alias("Review")]
    [ResponseTimeout("00:05:00")]
    Task<LabelQueue> ReviewAsync(int count, int part, CancellationToken cancellationToken);

    /// <summary>Counts the labels by class and by person.</summary>
    [Alias("GetProgress")]
    [ResponseTimeout("00:05:00")]
    Task<LabelProgress> GetProgressAsync(CancellationToken cancellationToken);

    /// <summary>Measures how well people agree on the rows that several of them labeled.</summary>
    [Alias("GetAgreement")]
    [ResponseTimeout("00:05:00")]
    Task<LabelAgreement> GetAgreementAsync(CancellationToken cancellationToken);
}
