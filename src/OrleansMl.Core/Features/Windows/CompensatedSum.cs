using System.Runtime.InteropServices;

namespace OrleansMl.Core.Features.Windows;

/// <summary>
/// A sum that carries its rounding error (Knuth's two-sum). A scan and a timeline add in different orders; with twice the precision
/// both round to the same double, so online reads and training sets agree.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct CompensatedSum(double Rounded, double Error = 0)
{
    public double Value => double.IsFinite(Rounded) ? Rounded + Error : Rounded;

    public CompensatedSum Add(CompensatedSum other)
    {
        var sum = Rounded + other.Rounded;
        var added = sum - Rounded;
        var error = (Rounded - (sum - added)) + (other.Rounded - added);
        return new(sum, Error + other.Error + error);
    }
}
