namespace OrleansMl.Core.Models;

/// <summary>The alias of the version that stands for the application's rule, with which a model began.</summary>
public static class RuleAlias
{
    public const string Name = "rule";
}
