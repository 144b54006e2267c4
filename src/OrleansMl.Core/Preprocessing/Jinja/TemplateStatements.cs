using static OrleansMl.Core.Preprocessing.Jinja.TemplateValues;
using Mapping = System.Collections.Generic.OrderedDictionary<string, object?>;
using Statement = System.Func<OrleansMl.Core.Preprocessing.Jinja.TemplateScope, string?>;

namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>Compiles Jinja's blocks to functions that write to a scope. A function returns <c>break</c>, <c>continue</c> or null.</summary>
internal sealed class TemplateStatements
{
    private const int LoopVariables = 9;

    private readonly TemplateLexer _tokens;
    private readonly TemplateExpressions _expressions;

    private TemplateStatements(string source)
    {
        _tokens = new(source);
        _expressions = new(_tokens);
    }

    /// <exception cref="FormatException">The template is malformed, or has an unsupported statement.</exception>
    public static Statement Compile(string source) => new TemplateStatements(source).ReadBlock();

    /// <summary>Reads statements until one of some keywords, which it leaves; without keywords, until the template ends.</summary>
    private Statement ReadBlock(params string[] ends)
    {
        List<Statement> statements = [];
        while (ends.Length > 0 || _tokens.Peek() != TemplateLexer.End)
        {
            var token = _tokens.Take();
            if (token == "{%" && ends.Contains(_tokens.Peek()))
                break;

            statements.Add(
                token switch
                {
                    "{%" => _tokens.Nest(ReadStatement),
                    "{{" => ReadOutput(),
                    _ => Run(scope => scope.Write(token[1..])),
                }
            );
        }

        Statement block = scope =>
        {
            foreach (var statement in statements)
            {
                if (statement(scope) is { } jump)
                    return jump;
            }

            return null;
        };
        return scope => scope.Nest(block);
    }

    /// <summary>Reads the end of a block's opening tag, its statements, and its closing tag.</summary>
    private Statement ReadBody(string end)
    {
        _tokens.Expect("%}");
        var body = ReadBlock(end);
        _tokens.Take();
        _tokens.Expect("%}");
        return body;
    }

    private static Statement Run(Action<TemplateScope> action) =>
        scope =>
        {
            action(scope);
            return null;
        };

    private static string Capture(Statement body, TemplateScope scope)
    {
        body(scope);
        return scope.Output.ToString();
    }

    private Statement ReadOutput()
    {
        var value = _expressions.Read();
        _tokens.Expect("}}");
        return Run(scope => scope.Write(ToText(value(scope))));
    }

    private Statement ReadStatement()
    {
        var keyword = _tokens.Take();
        return keyword switch
        {
            "if" => ReadIf(),
            "for" => ReadFor(),
            "set" => ReadSet(),
            "macro" => ReadMacro(),
            "generation" => ReadBody("endgeneration"),
            "break" or "continue" when _tokens.TryTake("%}") => _ => keyword,
            _ => throw new FormatException(
                $"it has the statement '{keyword}', which is not supported here"
            ),
        };
    }

    private Statement ReadIf()
    {
        var condition = _expressions.Read();
        _tokens.Expect("%}");
        var then = ReadBlock("elif", "else", "endif");
        var otherwise = _tokens.Take() switch
        {
            "elif" => _tokens.Nest(ReadIf),
            "else" => ReadBody("endif"),
            _ => Run(_ => { }),
        };
        _tokens.TryTake("%}");
        return scope => IsTrue(condition(scope)) ? then(scope) : scope.Nest(otherwise);
    }

    private Statement ReadFor()
    {
        var names = _expressions.ReadList("in", _tokens.Take);
        var source = _expressions.ReadUnconditional();
        var condition = _tokens.TryTake("if") ? _expressions.Read() : null;
        var body = ReadBody("endfor");
        return Run(scope =>
        {
            var items = ToItems(scope, source(scope));
            if (condition is not null)
                items = items.FindAll(item => IsTrue(condition(Bind(scope, item))));

            for (var i = 0; i < items.Count; i++)
            {
                var inner = Bind(scope, items[i]);
                scope.SpendOnItems(LoopVariables);
                inner["loop"] = DescribeLoop(items, i);
                if (body(inner) == "break")
                    break;
            }
        });

        TemplateScope Bind(TemplateScope scope, object? item)
        {
            scope.Spend(names.Count);
            var inner = new TemplateScope(scope);
            foreach (var (i, name) in names.Index())
                inner[name] = names.Count == 1 ? item : Item(scope, item, (long)i);
            return inner;
        }
    }

    private static Mapping DescribeLoop(List<object?> items, long i) =>
        new(LoopVariables)
        {
            ["index0"] = i,
            ["index"] = i + 1,
            ["revindex0"] = items.Count - i - 1,
            ["revindex"] = items.Count - i,
            ["first"] = i == 0,
            ["last"] = i == items.Count - 1,
            ["length"] = (long)items.Count,
            ["previtem"] = i == 0 ? Undefined : items[(int)i - 1],
            ["nextitem"] = i == items.Count - 1 ? Undefined : items[(int)i + 1],
        };

    private Statement ReadSet()
    {
        var name = _tokens.Take();
        var member = _tokens.TryTake(".") ? _tokens.Take() : null;
        var value = _tokens.TryTake("=") ? _expressions.Read() : null;
        var body = value is null ? ReadBody("endset") : null;
        if (value is not null)
            _tokens.Expect("%}");

        return Run(scope =>
        {
            var result = value is null
                ? Capture(body!, new(scope) { Output = new() })
                : value(scope);
            if (member is null)
                scope[name] = result;
            else
                Require<Mapping>(scope[name])[ToKey(scope, member)] = result;
        });
    }

    private Statement ReadMacro()
    {
        var name = _tokens.Take();
        _tokens.Expect("(");
        var parameters = _expressions.ReadList(")", () =>
            (
                Name: _tokens.Take(),
                Default: _tokens.TryTake("=") ? _expressions.Read() : _ => Undefined
            )
        );
        var body = ReadBody("endmacro");
        return Run(scope =>
            scope[name] = object? (TemplateArguments arguments) =>
            {
                var inner = new TemplateScope(scope) { Output = new() };
                foreach (var (i, parameter) in parameters.Index())
                    inner[parameter.Name] = arguments.Get(
                        i,
                        parameter.Name,
                        parameter.Default(inner)
                    );
                return Capture(body, inner);
            }
        );
    }
}
