namespace OrleansMl.Contracts.Federated;

/// <summary>Stable codes for the rejection of an update, used in <see cref="Operations.ApiError"/> and <see cref="RoundRecord.Refused"/>.</summary>
public static class UpdateRefusals
{
    /// <summary>The task belongs to another device, or the device is blocked.</summary>
    public const string NotSelected = "not_selected";

    /// <summary>The round has already ended.</summary>
    public const string RoundClosed = "round_closed";

    /// <summary>The device computed the update from outdated training instructions or outdated weights.</summary>
    public const string PlanOutdated = "plan_outdated";

    /// <summary>The update's content does not match the hash that the device declared.</summary>
    public const string Checksum = "checksum";

    /// <summary>The update file is not in the format that the device's training plan specifies.</summary>
    public const string Format = "format";

    /// <summary>The update lacks a tensor, has an unexpected tensor, or has a tensor of the wrong shape.</summary>
    public const string Shape = "shape";

    /// <summary>A value in the update is infinite or NaN.</summary>
    public const string NotFinite = "not_finite";

    /// <summary>A value in the update is too large to be summed with the other updates.</summary>
    public const string OutOfRange = "out_of_range";

    /// <summary>The update's norm exceeds the job's limit, or is an outlier compared with the previous round's updates.</summary>
    public const string Norm = "norm";

    /// <summary>The update deviates too far from the direction in which the global model moved in the previous round. Directions are compared by cosine similarity.</summary>
    public const string Cosine = "cosine";

    /// <summary>The update increases the model's loss on the server's evaluation dataset.</summary>
    public const string Loss = "loss";

    /// <summary>Another update for this task has already been accepted.</summary>
    public const string Duplicate = "duplicate";

    /// <summary>The update's metadata is invalid, such as an example count of zero.</summary>
    public const string Facts = "facts";
}
