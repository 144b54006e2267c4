using System.Globalization;
using System.Text;
using static OrleansMl.Core.Preprocessing.Jinja.TemplateValues;
using Arguments = System.Func<
    OrleansMl.Core.Preprocessing.Jinja.TemplateScope,
    OrleansMl.Core.Preprocessing.Jinja.TemplateArguments
>;
using Expression = System.Func<OrleansMl.Core.Preprocessing.Jinja.TemplateScope, object?>;

namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>Compiles Jinja's expressions to functions of a scope.</summary>
internal sealed class TemplateExpressions(TemplateLexer tokens)
{
    /// <summary>The arithmetic operators, from the weakest to the strongest.</summary>
    private static readonly string[][] Arithmetic =
    [
        ["+", "-"],
        ["~"],
        ["*", "/", "//", "%"],
    ];

    public Expression Read() => tokens.Nest(ReadConditional);

    private Expression ReadConditional()
    {
        var value = ReadUnconditional();
        if (!tokens.TryTake("if"))
            return value;

        var condition = ReadUnconditional();
        var otherwise = tokens.TryTake("else") ? Read() : _ => Undefined;
        return Counted(scope => IsTrue(condition(scope)) ? value(scope) : otherwise(scope));
    }

    public Expression ReadUnconditional() =>
        ReadLogical("or", () => ReadLogical("and", ReadNegation));

    /// <summary>Reads the items of a list up to its closing token.</summary>
    public List<T> ReadList<T>(string end, Func<T> read)
    {
        List<T> items = [];
        while (!tokens.TryTake(end))
        {
            items.Add(read());
            if (tokens.Peek() != end)
                tokens.Expect(",");
        }

        return items;
    }

    // A long chain of operators nests as deeply as brackets do, so each link counts as a level.
    private static Expression Counted(Expression expression) => scope => scope.Nest(expression);

    private static Expression Binary(string operation, Expression left, Expression right) =>
        Counted(scope => Apply(scope, operation, left(scope), right(scope)));

    private static Expression Not(Expression value) => Counted(scope => !IsTrue(value(scope)));

    private Expression ReadLogical(string keyword, Func<Expression> read)
    {
        var result = read();
        while (tokens.TryTake(keyword))
        {
            var left = result;
            var right = read();
            result = Counted(scope =>
                left(scope) is var first && IsTrue(first) == (keyword == "or")
                    ? first
                    : right(scope)
            );
        }

        return result;
    }

    private Expression ReadNegation()
    {
        if (tokens.TryTake("not"))
            return Not(tokens.Nest(ReadNegation));

        var left = ReadArithmetic(0);
        if (tokens.Peek(1) == "in" && tokens.TryTake("not"))
            return Not(Binary(tokens.Take(), left, ReadArithmetic(0)));

        return tokens.Peek() is "==" or "!=" or "<" or "<=" or ">" or ">=" or "in"
            ? Binary(tokens.Take(), left, ReadArithmetic(0))
            : left;
    }

    private Expression ReadArithmetic(int level)
    {
        if (level == Arithmetic.Length)
            return ReadFilters(
                tokens.TryTake("-") ? Binary("-", _ => 0L, ReadPostfix()) : ReadPostfix()
            );

        var result = ReadArithmetic(level + 1);
        while (Arithmetic[level].Contains(tokens.Peek()))
            result = Binary(tokens.Take(), result, ReadArithmetic(level + 1));
        return result;
    }

    private Expression ReadFilters(Expression value)
    {
        while (tokens.Peek() is "|" or "is")
        {
            var operand = value;
            var isTest = tokens.Take() == "is";
            var isNegated = isTest && tokens.TryTake("not");
            var name = tokens.Take();
            var bare =
                isTest
                && name is "equalto" or "eq" or "ne" or "sameas" or "in"
                && tokens.Peek() != "("
                    ? ReadPostfix()
                    : null;
            var arguments = tokens.TryTake("(")
                ? ReadArguments()
                : scope => TemplateArguments.Of(bare is null ? [] : [bare(scope)]);
            value = Counted(scope =>
                isTest
                    ? TemplateFunctions.Test(scope, name, operand(scope), arguments(scope))
                        != isNegated
                    : TemplateFunctions.Filter(scope, name, operand(scope), arguments(scope))
            );
        }

        return value;
    }

    private Expression ReadPostfix()
    {
        var value = ReadPrimary();
        while (tokens.Peek() is "." or "[")
            value = Counted(tokens.Take() == "." ? ReadMember(value) : ReadSubscript(value));
        return value;
    }

    private Expression ReadMember(Expression owner)
    {
        var name = tokens.Take();
        if (!tokens.TryTake("("))
        {
            object key = long.TryParse(name, CultureInfo.InvariantCulture, out var index)
                ? index
                : name;
            return scope => Item(scope, owner(scope), key);
        }

        var arguments = ReadArguments();
        return scope => TemplateFunctions.Call(scope, name, owner(scope), arguments(scope));
    }

    private Expression ReadSubscript(Expression owner)
    {
        List<Expression> parts = [];
        do parts.Add(tokens.Peek() is ":" or "]" ? _ => null : Read());
        while (tokens.TryTake(":"));
        tokens.Expect("]");

        return scope =>
        {
            var value = owner(scope);
            var keys = parts.ConvertAll(part => part(scope));
            scope.SpendOnItems(keys.Count);
            return keys is [var key]
                ? Item(scope, value, key)
                : Slice(
                    scope,
                    value,
                    (long?)keys[0],
                    (long?)keys[1],
                    (long?)keys.ElementAtOrDefault(2) ?? 1
                );
        };
    }

    private Arguments ReadArguments()
    {
        var all = ReadList(")", () =>
            (Name: tokens.Peek(1) == "=" ? ReadKeyword() : null, Value: Counted(Read()))
        );
        return scope =>
            new(
                [.. all.Where(each => each.Name is null).Select(each => each.Value(scope))],
                ToMapping(
                    all.Where(each => each.Name is not null)
                        .Select(each => (ToKey(scope, each.Name), each.Value(scope)))
                )
            );

        string ReadKeyword()
        {
            var name = tokens.Take();
            tokens.Expect("=");
            return name;
        }
    }

    private Expression ReadPrimary()
    {
        var token = tokens.Take();
        switch (token)
        {
            case ['"', .. var text]:
                var joined = new StringBuilder(text);
                while (tokens.Peek() is ['"', ..])
                    joined.Append(tokens.Take().AsSpan(1));
                var literal = joined.ToString();
                return _ => literal;
            case [>= '0' and <= '9', ..]:
                var number = long.TryParse(token, CultureInfo.InvariantCulture, out var integer)
                    ? (object)integer
                    : double.Parse(token, CultureInfo.InvariantCulture);
                return _ => number;
            case "true" or "True" or "false" or "False" or "none" or "None":
                var constant = bool.TryParse(token, out var flag) ? (object)flag : null;
                return _ => constant;
            case "(" or "[":
                var items = ReadList(token == "(" ? ")" : "]", Read);
                return token == "(" && items is [var only]
                    ? only
                    : Counted(scope => items.ConvertAll(scope.Nest));
            case "{":
                var entries = ReadList("}", ReadEntry);
                return Counted(scope =>
                    ToMapping(
                        entries.Select(entry =>
                            (ToKey(scope, entry.Key(scope)), entry.Value(scope))
                        )
                    )
                );
            case [var first, ..] when char.IsAsciiLetter(first) || first == '_':
                return Counted(
                    tokens.TryTake("(") ? Call(token, ReadArguments()) : scope => scope[token]
                );
            default:
                throw new FormatException($"expected a value, got '{token}'");
        }
    }

    private static Expression Call(string name, Arguments arguments) =>
        scope =>
            scope[name] is Func<TemplateArguments, object?> function
                ? function(arguments(scope))
                : throw new FormatException(
                    $"it calls the function '{name}', which is not supported"
                );

    private (Expression Key, Expression Value) ReadEntry()
    {
        var key = Read();
        tokens.Expect(":");
        return (key, Read());
    }
}
