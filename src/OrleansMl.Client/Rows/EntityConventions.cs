using System.Collections;
using System.Reflection;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Rows;

/// <summary>Recognizes keys, foreign keys and owned types by Entity Framework's attributes and conventions.</summary>
internal static partial class EntityConventions
{
    private const string Id = "Id";
    private const int TimeoutMilliseconds = 10_000;

    private static readonly string[] Frameworks =
    [
        "System.",
        "Microsoft.EntityFrameworkCore.",
        "Microsoft.Extensions.",
        "Microsoft.ML.Data.",
        "Microsoft.ML.DataView.",
        "Orleans.Core.",
    ];

    [GeneratedRegex(@"(?:Id|(?<!\p{Lu})ID|_id)$", RegexOptions.None, TimeoutMilliseconds)]
    private static partial Regex IdName { get; }

    [GeneratedRegex(
        @"(?:Key|Code|Zip|Zipcode|Postcode|Sku|(?:^|_)(?i:key|code|zip|zipcode|postcode|sku))$",
        RegexOptions.None,
        TimeoutMilliseconds
    )]
    private static partial Regex CodeName { get; }

    public static bool IsFramework(Type type)
    {
        var assembly = $"{type.Assembly.GetName().Name}.";
        return Frameworks.Any(prefix => assembly.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Checks whether a member identifies its row, or is a part of a strongly typed ID that does.</summary>
    public static bool IsKey(RowMember member) =>
        member.Parent is { } parent ? IsKey(parent) : IsKeyOf(member.Owner, member.Member);

    /// <summary>Checks whether a member's numbers identify something, so that their order means nothing.</summary>
    public static bool IsCode(RowMember member) =>
        member.Kind is ColumnKind.Integer or ColumnKind.Number
        && (
            member.Path.Any(IsForeignKey)
            || member.Member.Has(Annotations.KeyType)
            || (member.Kind is ColumnKind.Integer && CodeName.IsMatch(member.Member.Name))
        );

    /// <summary>Checks whether a member's object is a part of its row. A related entity is not, since a query may not have loaded it.</summary>
    public static bool IsOwned(RowMember member)
    {
        var type = member.Type;
        if (
            member.Kind is not null
            || type.IsAbstract
            || type.IsAssignableTo(typeof(IEnumerable))
            || type.IsAssignableTo(typeof(Delegate))
            || IsFramework(type)
        )
            return false;
        if (type.IsValueType || type.Has(Annotations.Owned) || type.Has(Annotations.ComplexType))
            return true;

        // OwnsOne and ComplexProperty leave no trace on the classes, but their types have no key.
        return !type.Has(Annotations.PrimaryKey)
            && !MembersOf(type).Any(each => IsKeyOf(type, each))
            && !member.Member.Has(Annotations.ForeignKey)
            && !MembersOf(member.Owner)
                .Any(sibling =>
                    IsNamed(sibling, member.Member.Name + Id)
                    || ForeignKeyNames(sibling).Contains(member.Member.Name)
                );
    }

    private static bool IsKeyOf(Type type, MemberInfo member) =>
        IsNamed(member, Id)
        || IsNamed(member, type.Name + Id)
        || IsNamed(member, member.DeclaringType!.Name + Id)
        || member.Has(Annotations.Key)
        || type.ArgumentsOf<string>(Annotations.PrimaryKey).SequenceEqual([member.Name]);

    private static bool IsForeignKey(RowMember member) =>
        IdName.IsMatch(member.Member.Name)
        || member.Member.Has(Annotations.ForeignKey)
        || member
            .Owner.GetProperties()
            .Any(navigation =>
                ForeignKeyNames(navigation).Contains(member.Member.Name)
                || (
                    member.Member.Name.StartsWith(navigation.Name, StringComparison.Ordinal)
                    && MembersOf(navigation.PropertyType)
                        .Any(key =>
                            IsNamed(member.Member, navigation.Name + key.Name)
                            && IsKeyOf(navigation.PropertyType, key)
                        )
                )
            );

    private static IEnumerable<string> ForeignKeyNames(MemberInfo member) =>
        member
            .ArgumentsOf<string>(Annotations.ForeignKey)
            .SelectMany(names => names.Split(',', StringSplitOptions.TrimEntries));

    private static MemberInfo[] MembersOf(Type type) =>
        [.. type.GetProperties(), .. type.GetFields()];

    private static bool IsNamed(MemberInfo member, string name) =>
        member.Name.Equals(name, StringComparison.OrdinalIgnoreCase);
}
