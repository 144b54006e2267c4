using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Security;

namespace OrleansMl.Labeling.Manual;

/// <summary>Offers manual labeling to Orleans clients. It has no state: labels are in the database, and gateways use the same services directly.</summary>
[GrainType("manual-labels")]
[Reentrant]
internal sealed class ManualLabelsGrain(IManualLabeling labeling) : Grain, IManualLabelsGrain
{
    private const int MaxNameLength = 200;

    private LabelingCall Reader => new(this.GetPrimaryKeyString(), "", ChangeNotes.Grant);

    public Task<LabelQueue> NextAsync(
        LabelOrder order,
        int count,
        string annotator,
        CancellationToken cancellationToken
    ) => labeling.NextAsync(CallOf(annotator), order, count, cancellationToken);

    public Task<LabelReceipt> SetAsync(
        LabelChangeRequest request,
        string annotator,
        CancellationToken cancellationToken
    ) =>
        labeling.SetAsync(
            CallOf(annotator),
            request
                ?? throw new InvalidInputException(
                    "The request is null. Send a request that lists the labels to change."
                ),
            cancellationToken
        );

    public Task<LabelQueue> ReviewAsync(int count, int part, CancellationToken cancellationToken) =>
        labeling.ReviewAsync(Reader, count, part, cancellationToken);

    public Task<LabelProgress> GetProgressAsync(CancellationToken cancellationToken) =>
        labeling.GetProgressAsync(Reader, cancellationToken);

    public Task<LabelAgreement> GetAgreementAsync(CancellationToken cancellationToken) =>
        labeling.GetAgreementAsync(Reader, cancellationToken);

    private LabelingCall CallOf(string annotator) =>
        ChangeNotes.CallerOr(annotator) is { Length: > 0 and <= MaxNameLength } name
            ? Reader with
            {
                Annotator = name,
            }
            : throw new InvalidInputException(
                $"The annotator's name must have 1 to {MaxNameLength} characters, got {annotator?.Length ?? 0}."
            );
}
