namespace OrleansMl.Gateway.Serving.Json;

/// <summary>A place in a request, such as <c>inputs[0].name</c>. Only an error message turns it into a string.</summary>
/// <param name="Name">The name of the place, or of the array that contains it.</param>
/// <param name="Index">The position in that array; null if there is no array.</param>
/// <param name="Member">The rest of the path, with its leading dot.</param>
internal readonly record struct JsonPlace(string Name, int? Index = null, string Member = "")
{
    public override string ToString() => Index is null ? Name : $"{Name}[{Index}]{Member}";
}
