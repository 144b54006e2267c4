namespace OrleansMl.Silo.Doctor;

/// <summary>The result of one check of <c>oml doctor</c>.</summary>
/// <param name="Name">What was checked, such as <c>database</c> or <c>slot cuda:0</c>.</param>
/// <param name="Passed">Whether it works.</param>
/// <param name="Detail">What was found, or what is wrong.</param>
internal sealed record DoctorCheck(string Name, bool Passed, string Detail)
{
    /// <summary>A slot's training speed.</summary>
    public double? ExamplesPerSecond { get; init; }

    /// <summary>Whether the check passed but recommends a change.</summary>
    public bool? IsWarning { get; init; }
}
