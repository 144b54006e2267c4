using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>
/// Stores the labels that annotators gave to a dataset's rows. The grain's key is the name of the labeling definition. If the client
/// authenticates with a token, the name in the token is used instead of the <c>annotator</c> argument.
/// </summary>
[Alias("oml.IManualLabelsGrain")]
[ClientAccess(Permission.Read, ClientScope.None, OwnerOnly = true)]
[GrainResource(ResourceKind.Labeling)]
public interface IManualLabelsGrain : IGrainWithStringKey
{
    /// <summary>Returns the next rows for an annotator to label. A call can request 1 to 200 rows.</summary>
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
    /// <exception cref="InvalidInputException">A change names an unknown row or class. No label was changed.</exception>
    [ClientAccess(Permission.Train, ClientScope.None, Action = "labeling.label", Kind = "labeling")]
    [Alias("Set")]
    [ResponseTimeout("00:05:00")]
    Task<LabelReceipt> SetAsync(
        LabelChangeRequest request,
        string annotator,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Returns rows that need review because their labels are tied, disputed or probably wrong. A call can request 1 to 200 rows. Each call
    /// checks one batch of about 20,000 labeled rows. Select the batch with <paramref name="part"/>, which starts at 1.
    /// </summary>
    [Alias("Review")]
    [ResponseTimeout("00:05:00")]
    Task<LabelQueue> ReviewAsync(int count, int part, CancellationToken cancellationToken);

    /// <summary>Counts the labels by class and by person.</summary>
    [Alias("GetProgress")]
    [ResponseTimeout("00:05:00")]
    Task<LabelProgress> GetProgressAsync(CancellationToken cancellationToken);

    /// <summary>Measures inter-annotator agreement on the rows that more than one person labeled.</summary>
    [Alias("GetAgreement")]
    [ResponseTimeout("00:05:00")]
    Task<LabelAgreement> GetAgreementAsync(CancellationToken cancellationToken);
}
