namespace OrleansMl.Architecture.Tests.Documentation;

internal sealed record OptionKey(string Path, string Type, string Default, string Meaning);
