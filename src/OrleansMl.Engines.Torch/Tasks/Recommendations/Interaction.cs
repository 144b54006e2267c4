using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>One row of the dataset. Events sort by user, then by time, and equal times by a hash, so the rows' order has no effect.</summary>
[StructLayout(LayoutKind.Auto)]
internal struct Interaction
{
    public const int Bytes = 32;

    /// <summary>A hash of the user's ID, which saves a dictionary of all users.</summary>
    public ulong User;
    public double Time;
    public int Item;

    /// <summary>A hash of the user and the item.</summary>
    public uint Order;

    /// <summary>The row's position in the dataset.</summary>
    public int Position;
    public Stage Stage;

    /// <summary>False if the row does not meet the configuration's condition of interest.</summary>
    public bool IsInterest;

    /// <summary>Orders the events of one user. Of equal events, the one that is kept comes first.</summary>
    public static int Compare(Interaction one, Interaction other) =>
        one.Time != other.Time ? one.Time.CompareTo(other.Time)
        : one.Order != other.Order ? one.Order.CompareTo(other.Order)
        : (one.Item, !one.IsInterest, one.Position).CompareTo(
            (other.Item, !other.IsInterest, other.Position)
        );
}
