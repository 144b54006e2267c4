namespace OrleansMl.Federated.Core.Selection;

/// <summary>A device request in the wait queue.</summary>
/// <param name="onlyReason">If set, a rejection for any other reason ends the wait.</param>
internal sealed class WaitingDevice(DeviceRequest ask, string? onlyReason)
    : TaskCompletionSource<SelectionResult>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public DeviceRequest Ask { get; } = ask;

    public bool IsAnsweredBy(SelectionResult response) =>
        response.IsAccepted || (onlyReason is not null && response.Reason != onlyReason);
}
