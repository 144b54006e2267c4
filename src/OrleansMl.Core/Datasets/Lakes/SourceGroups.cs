using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Core.Datasets.Lakes;

/// <summary>Joins sources whose rows cannot be told apart by a few runs. The files of a group are read again together.</summary>
public sealed class SourceGroups
{
    private const int NameBytes = 12;

    private readonly Dictionary<string, HashSet<string>> _groups = [];

    /// <summary>Returns a source's name. It is opaque, because keys can be personal data.</summary>
    public static string NameOf(params IEnumerable<string> parts) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))).AsSpan(0, NameBytes)
        );

    public void Join(IEnumerable<string> sources)
    {
        var groups = sources
            .Select(source => _groups.GetValueOrDefault(source) ?? (_groups[source] = [source]))
            .Distinct()
            .OrderByDescending(group => group.Count)
            .ToList();
        foreach (var source in groups.Skip(1).SelectMany(group => group))
        {
            groups[0].Add(source);
            _groups[source] = groups[0];
        }
    }

    /// <summary>Returns the name of each joined source's group.</summary>
    public IReadOnlyDictionary<string, string> ToNames() =>
        _groups
            .Values.Distinct()
            .Where(group => group.Count > 1)
            .Select(group => (Members: group, Name: NameOf(group.Order(StringComparer.Ordinal))))
            .SelectMany(group => group.Members.Select(source => (source, group.Name)))
            .ToDictionary();
}
