namespace OrleansMl.Contracts.Federated;

/// <summary>Stable codes for the rejection of an update, used in <see cref="Operations.ApiError"/> and <see cref="RoundRecord.Refused"/>.</summary>
public static class UpdateRefusals
{
    /// <summary>The task belongs to another device, or the device is blocked.</summary>
    public const string NotSelected = "not_selected";

    /// <summary>The round has already ended.</summary>
    public const string RoundClosed = "round_closed";

    /// <summary>The update is based on an outdated plan or outdated weights.</summary>
    public const string PlanOutdated = "plan_outdated";

    /// <summary>The content does not match the declared hash.</summary>
    public const string Checksum = "checksum";

    /// <summary>The file is not in the format that the plan specifies.</summary>
    public const string Format = "format";

    /// <summary>A tensor is missing, unexpected or has the wrong shape.</summary>
    public const string Shape = "shape";

    /// <summary>A value is infinite or NaN.</summary>
    public const string NotFinite = "not_finite";

    /// <summary>A value is too large to be summed.</summary>
    public const string OutOfRange = "out_of_range";

    /// <summary>The update's norm exceeds the job's limit or is an outlier compared with the previous round.</summary>
    public const string Norm = "norm";

    /// <summary>The update's direction deviates too far from the previous round's result.</summary>
    public const string Cosine = "cosine";

    /// <summary>The update increases the model's loss on the central dataset.</summary>
    public const string Loss = "loss";

    /// <summary>Another update for this task has already been accepted.</summary>
    public const string Duplicate = "duplicate";

    /// <summary>The update's metadata is invalid, such as an example count of zero.</summary>
    public const string Facts = "facts";
}
