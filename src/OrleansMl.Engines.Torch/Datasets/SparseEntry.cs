using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>A non-zero value and its position in a row.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct SparseEntry(int Place, float Value);
