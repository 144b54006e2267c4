using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>A part of a string that has the form of personal data.</summary>
/// <param name="Kind">The kind whose form it has.</param>
/// <param name="Start">The index of its first character.</param>
/// <param name="Length">The number of characters.</param>
/// <param name="IsValid">False if its checksum or range is wrong, which suggests that similar values are something else.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct PersonalMatch(
    PersonalDataKind Kind,
    int Start,
    int Length,
    bool IsValid
)
{
    public int End => Start + Length;
}
