using System.Globalization;

namespace OrleansMl.Contracts.Models;

/// <summary>The classes that an application has trained a model with, and the versions that serve them.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RowClasses")]
public sealed record RowClasses
{
    private const string ReferencePrefix = "earlier-class.";

    /// <summary>The fingerprint of the champion's class; null if it is unknown.</summary>
    [Id(0)]
    public string? Current { get; init; }

    /// <summary>The last version that the application trained for that class, and that went live.</summary>
    [Id(1)]
    public int Trained { get; init; }

    /// <summary>The last version that the application trained, whether or not it went live.</summary>
    [Id(2)]
    public int LastTrained { get; init; }

    /// <summary>The former champions that serve earlier classes, newest first. A version that was rolled back is never among them.</summary>
    [Id(3)]
    public IReadOnlyList<ClassVersion> Earlier { get; init; } = Array.Empty<ClassVersion>();

    /// <summary>A counter that increases whenever a class may have got another version, except through online learning.</summary>
    [Id(4)]
    public int Revision { get; init; }

    /// <summary>Returns the version of an earlier class; null for the champion's class or an unknown one.</summary>
    public ClassVersion? FindEarlier(string rowClass) =>
        rowClass == Current ? null : Earlier.FirstOrDefault(each => each.RowClass == rowClass);

    /// <summary>Returns a reference to one of <see cref="Earlier"/>. Unlike a number, it gets prediction IDs, and expires with the <see cref="Revision"/>.</summary>
    public string ReferenceTo(int version) =>
        string.Create(CultureInfo.InvariantCulture, $"{ReferencePrefix}{version}.{Revision}");

    /// <summary>Returns the version of such a reference; null if it has expired or is of another kind.</summary>
    public int? Resolve(string reference)
    {
        ArgumentNullException.ThrowIfNull(reference);

        // A later revision comes from a silo that has seen a change before this one.
        return
            reference.StartsWith(ReferencePrefix, StringComparison.Ordinal)
            && reference.Split('.') is [_, var version, var revision]
            && int.TryParse(version, CultureInfo.InvariantCulture, out var number)
            && int.TryParse(revision, CultureInfo.InvariantCulture, out var seen)
            && seen >= Revision
            ? number
            : null;
    }
}
