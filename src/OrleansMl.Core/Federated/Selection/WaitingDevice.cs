namespace OrleansMl.Core.Federated.Selection;

/// <summary>A device in the line of what waits.</summary>
internal sealed class WaitingDevice(DeviceRequest ask)
    : TaskCompletionSource<SelectionResult>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public DeviceRequest Ask { get; } = ask;
}
