namespace OrleansMl.Federated.Core;

/// <summary>The interface through which the cluster updates a silo's device selector. Thread-safe.</summary>
public interface IOfferSink
{
    /// <summary>Replaces the offer book. Ignores a book older than the current one.</summary>
    void Apply(OfferBook book);

    /// <summary>Returns the admissions for each round in the book. The caller supplies the silo and revision.</summary>
    IReadOnlyList<RoundAdmissions> Report();

    /// <summary>Completes once a device has been turned away for lack of round quota since the last <see cref="Report"/>, so that more can be requested immediately.</summary>
    Task WaitForShortageAsync(CancellationToken cancellationToken);
}
