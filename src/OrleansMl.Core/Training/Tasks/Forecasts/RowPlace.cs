using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>A dataset row's position among the rows of its split that have a target. The default stands for no row.</summary>
/// <param name="Split">0 for train, 1 for validation, 2 for test.</param>
/// <param name="Number">The position, from 1.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct RowPlace(byte Split, int Number)
{
    internal const byte Test = 2;
}
