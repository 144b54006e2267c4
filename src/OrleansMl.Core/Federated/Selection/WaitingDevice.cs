namespace OrleansMl.Core.Federated.Selection;

/// <summary>A device request in the wait queue.</summary>
internal sealed class WaitingDevice(DeviceRequest ask)
    : TaskCompletionSource<SelectionResult>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public DeviceRequest Ask { get; } = ask;
}
