namespace OrleansMl.Federated.Core.Devices;

/// <summary>What a call that forgets a device could not undo.</summary>
public static class ForgetWarnings
{
    public const string UpdateInUse =
        "A round has already begun to sum or unmask an update of this device, so the update cannot be withdrawn. It stays in that round's sum, and the stored copy is deleted when the round ends.";
}
