using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>One row of a series.</summary>
/// <param name="Value">The target; NaN if it was a sentinel value, or its import has another value for the same time.</param>
/// <param name="Import">The dataset version that added the row; 0 if the row is not the dataset's.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct Observation(long Time, double Value, RowPlace Place, int Import);
