using System.Runtime.InteropServices;

namespace OrleansMl.Learners.Keys;

/// <summary>An event's place among those of its key.</summary>
/// <param name="Retention">The factor by which it fades the key's other events; 1 keeps them.</param>
/// <param name="Weight">How far later events would have faded it.</param>
/// <param name="IsLate">Whether it says nothing about the key's present level and latest errors.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct Recency(double Retention, double Weight = 1, bool IsLate = false);
