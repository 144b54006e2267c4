using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>Restores an effect to a forecast of the values from which it was removed.</summary>
[StructLayout(LayoutKind.Auto)]
public readonly record struct Adjustment(double Factor, double Shift)
{
    public static Adjustment None { get; } = new(1, 0);

    public double Apply(double value) => (Factor * value) + Shift;

    public Adjustment Then(Adjustment next) => new(Factor * next.Factor, next.Apply(Shift));
}
