using System.Text;

namespace OrleansMl.Gateway.OpenApi;

/// <summary>
/// Derives OpenAPI operation IDs, which generators use as method names: <c>listModels</c>, <c>getModelVersion</c>, <c>cancelRun</c>. A route
/// can override its ID with <c>WithName</c>.
/// </summary>
internal static class OperationNames
{
    /// <summary>The name for a method and a path such as <c>api/v1/models/{model}</c>.</summary>
    public static string Of(string method, string path)
    {
        string[] parts =
        [
            .. path.Split('/', StringSplitOptions.RemoveEmptyEntries)
                .Where(part => part is not ("api" or "fl" or "v1" or "v2")),
        ];
        var isOne = parts[^1][0] == '{';
        var words = parts.Where(part => part[0] != '{').ToList();
        var last = words[^1];
        var isMany = !isOne && One(last) != last;
        for (var i = 0; i < words.Count - (isOne ? 0 : 1); i++)
            words[i] = One(words[i]);
        var verb = method switch
        {
            "GET" => isMany ? "list" : "get",
            "PUT" => isOne ? "save" : "set",
            "POST" when isMany => "create",
            "POST" => last,
            _ => method.ToLowerInvariant(),
        };
        if (method == "POST")
            words = [.. words.SkipLast(1), .. isMany ? [One(last)] : (string[])[]];
        return Join([verb, .. words]);
    }

    private static string One(string many) =>
        many.EndsWith("ses", StringComparison.Ordinal) ? many[..^2]
        : many.EndsWith('s') && !many.EndsWith("us", StringComparison.Ordinal) ? many[..^1]
        : many;

    private static string Join(IEnumerable<string> words)
    {
        var name = new StringBuilder();
        foreach (var word in words.SelectMany(word => word.Split('-', '_', '.')))
            name.Append(name.Length == 0 ? word[0] : char.ToUpperInvariant(word[0]))
                .Append(word.AsSpan(1));
        return name.ToString();
    }
}
